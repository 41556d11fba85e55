package dev.pharos.spring.coordination;

import com.google.common.collect.MapMaker;
import dev.pharos.wire.Internal;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.core.env.Environment;
import org.springframework.expression.ParseException;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the proxies for {@link PharosLocked} and {@link PharosLeaderOnly}, and checks their use at the start.
 *
 * @hidden
 */
// The base class is serializable, but a post-processor is never serialized.
@SuppressWarnings("serial")
@Internal
public final class GuardedMethodPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {
    private final Environment environment;
    private final ConfigurableListableBeanFactory beans;
    private final Supplier<NamedLocks> locks;
    private final Supplier<Leaderships> leaderships;
    private final Map<MethodClassKey, GuardedMethod> methods = new ConcurrentHashMap<>();

    /** Two beans of one class have separate jobs. A call reaches either the bean or, if that is a proxy, its target. */
    private final Map<Object, String> beanNames = new MapMaker().weakKeys().makeMap();

    public GuardedMethodPostProcessor(Environment environment, ConfigurableListableBeanFactory beans) {
        this.environment = environment;
        this.beans = beans;
        this.locks = SingletonSupplier.of(() -> beans.getBean(NamedLocks.class));
        this.leaderships = SingletonSupplier.of(() -> beans.getBean(Leaderships.class));
        this.advisor = new DefaultPointcutAdvisor(
                new ComposablePointcut(new AnnotationMatchingPointcut(null, PharosLocked.class, true))
                        .union(new AnnotationMatchingPointcut(null, PharosLeaderOnly.class, true)),
                (MethodInterceptor) this::invoke);
        // The lock must surround a transaction, and must be inside of @Async and @Scheduled, which come last.
        setBeforeExistingAdvisors(true);
        setOrder(LOWEST_PRECEDENCE - 10);
        setProxyTargetClass(true);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (isEligible(type)) {
            beanNames.put(Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean), name);
            beanNames.put(bean, name);
            // The bean is destroyed, and its scheduled jobs are cancelled, before the session closes.
            beans.registerDependentBean(beans.resolveNamedBean(NamedLocks.class).getBeanName(), name);
            ReflectionUtils.doWithMethods(
                    type,
                    method -> guarded(method, type)
                            .election()
                            .ifPresent(election -> leaderships.get().join(election)),
                    ReflectionUtils.USER_DECLARED_METHODS.and(GuardedMethod::isGuarded));
        }
        return super.postProcessAfterInitialization(bean, name);
    }

    private GuardedMethod guarded(Method method, Class<?> type) {
        try {
            return methods.computeIfAbsent(
                    new MethodClassKey(method, type),
                    first -> new GuardedMethod(
                            method, ClassUtils.getUserClass(type), environment, new EmbeddedValueResolver(beans)));
        } catch (IllegalArgumentException | ParseException invalid) {
            throw new IllegalStateException(
                    "Cannot guard " + ClassUtils.getQualifiedMethodName(method) + " with a Pharos lock or leadership: "
                            + invalid.getMessage(),
                    invalid);
        }
    }

    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Class<?> type = AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(call.getThis()));
        return guarded(AopUtils.getMostSpecificMethod(call.getMethod(), type), type)
                .invoke(
                        call,
                        beanNames.getOrDefault(call.getThis(), type.getSimpleName()),
                        locks.get(),
                        leaderships.get());
    }
}
