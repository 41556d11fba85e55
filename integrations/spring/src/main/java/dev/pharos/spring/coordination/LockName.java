package dev.pharos.spring.coordination;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Indexer;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.Selection;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * The name in a {@link PharosLocked} annotation. A mistake in it would make unrelated calls share a lock. Immutable.
 */
final class LockName {
    private static final ParameterNameDiscoverer PARAMETER_NAMES = new DefaultParameterNameDiscoverer();

    private final Method method;
    private final List<Expression> parts;
    private final Map<String, Class<?>> variables = new HashMap<>();

    /** @throws IllegalArgumentException if the name cannot be evaluated for this method */
    LockName(String template, Method method, Class<?> beanClass) {
        this.method = method;
        String[] names = PARAMETER_NAMES.getParameterNames(method);
        for (int i = 0; i < method.getParameterCount(); i++) {
            for (String name : List.of("a" + i, "p" + i, names == null ? "p" + i : names[i])) {
                variables.put(name, method.getParameterTypes()[i]);
            }
        }
        variables.put("root", beanClass);
        variables.put("this", Object.class);
        Expression whole = new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
        this.parts = whole instanceof CompositeStringExpression composite
                ? List.of(composite.getExpressions())
                : List.of(whole);
        for (Expression part : parts) {
            if (part instanceof SpelExpression expression) {
                check(expression.getAST(), beanClass, beanClass);
            } else {
                Assert.isTrue(
                        !part.getExpressionString().matches(".*[#{}].*"),
                        "in the lock name, write #{#id} instead of #id or {id}");
            }
        }
    }

    /**
     * Checks a node, and returns its type, or {@code Object} if that is unknown.
     *
     * @param target the type to which a property or method belongs
     * @param root the type to which those at the start of an expression belong
     */
    private Class<?> check(SpelNode node, Class<?> target, Class<?> root) {
        Assert.isTrue(!(node instanceof BeanReference), "a lock name cannot refer to a bean");
        if (node instanceof VariableReference) {
            Class<?> type = variables.get(node.toStringAST().substring(1));
            if (type == null) {
                throw new IllegalArgumentException(node.toStringAST()
                        + " in the lock name is not a parameter (is the code compiled with -parameters?)");
            }
            return type;
        }
        if (node instanceof PropertyOrFieldReference property) {
            return typeOf(target, property.getName());
        }
        if (node instanceof MethodReference call) {
            Class<?> unused = typeOf(target, call.getName());
        }
        // These nodes evaluate their children against elements, or take them for keys.
        Class<?> inner = node instanceof Selection
                        || node instanceof Projection
                        || node instanceof Indexer
                        || node instanceof InlineMap
                ? Object.class
                : root;
        Class<?> type = inner;
        for (int i = 0; i < node.getChildCount(); i++) {
            type = check(node.getChild(i), node instanceof CompoundExpression ? type : inner, inner);
        }
        return Object.class;
    }

    /** An abstract type may have the member at run time. */
    private static Class<?> typeOf(Class<?> owner, String member) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(owner);
        Set<String> accessors =
                Set.of(member, "get" + StringUtils.capitalize(member), "is" + StringUtils.capitalize(member));
        Optional<Class<?>> found = Stream.<Class<?>>concat(
                        Stream.of(type.getMethods())
                                .filter(one -> accessors.contains(one.getName()) && !one.isBridge())
                                .sorted(Comparator.comparingInt(Method::getParameterCount))
                                .map(Method::getReturnType),
                        Stream.of(type.getFields())
                                .filter(field -> field.getName().equals(member))
                                .map(Field::getType))
                .findFirst();
        Assert.isTrue(
                found.isPresent()
                        || type == Object.class
                        || type == Optional.class
                        || Modifier.isAbstract(type.getModifiers()),
                "the lock name refers to " + member + ", which " + type.getSimpleName()
                        + " does not have; write a parameter as #{#name}");
        return found.orElse(Object.class);
    }

    String evaluate(MethodInvocation call) {
        MethodBasedEvaluationContext context =
                new MethodBasedEvaluationContext(call.getThis(), method, call.getArguments(), PARAMETER_NAMES);
        StringBuilder name = new StringBuilder();
        for (Expression part : parts) {
            String value = part.getValue(context, String.class);
            if (value == null) {
                throw new IllegalArgumentException(part.getExpressionString() + " in the lock name of "
                        + ClassUtils.getQualifiedMethodName(method) + " is null");
            }
            name.append(value);
        }
        return name.toString();
    }
}
