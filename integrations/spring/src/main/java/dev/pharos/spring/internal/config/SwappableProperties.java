package dev.pharos.spring.internal.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cglib.core.SpringNamingPolicy;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.Dispatcher;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Lets a change of the configuration replace a {@code @ConfigurationProperties} bean as a whole, so that none of its
 * methods sees some old and some new values. The application gets a subclass that forwards each call to the current
 * object. Unlike a Spring AOP proxy, it has no additional getters that would end up in JSON. Thread-safe.
 */
public final class SwappableProperties implements BeanPostProcessor, PriorityOrdered {
    /** A bean that uses these does more than hold values, so a newly bound object could not replace it. */
    private static final Pattern CONTAINER_TYPES = Pattern.compile(
            "org\\.springframework\\.(?!boot\\.co|format|lang|validation).*" + "|jakarta\\.(annotation\\.[PR]|inject).*"
                    + "|dev\\.pharos\\.spring\\.\\w+\\..*" + "|java\\..*Closeable");

    private final ConfigurableListableBeanFactory beans;
    private final boolean isEnabled;
    private final Map<String, Consumer<Object>> swaps = new ConcurrentHashMap<>();

    public SwappableProperties(ConfigurableListableBeanFactory beans, boolean isEnabled) {
        this.beans = beans;
        this.isEnabled = isEnabled;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!isEnabled || swaps.containsKey(name) || !isPlainData(bean.getClass()) || !isPlainSingleton(name)) {
            return bean;
        }
        // Setters that the constructor of the subclass calls must not reach the bound object.
        AtomicReference<Object> current = new AtomicReference<>(BeanUtils.instantiateClass(bean.getClass()));
        Enhancer subclass = new Enhancer();
        subclass.setSuperclass(bean.getClass());
        subclass.setUseFactory(false);
        subclass.setNamingPolicy(SpringNamingPolicy.INSTANCE);
        subclass.setCallbacks(new Callback[] {(Dispatcher) current::get, NoOp.INSTANCE});
        subclass.setCallbackFilter(method -> method.getDeclaringClass() == Object.class ? 1 : 0);

        Object forwarder = subclass.create();
        // The fields are copied for code that reads them directly.
        Consumer<Object> swap = next -> {
            current.set(next);
            ReflectionUtils.shallowCopyFieldState(next, forwarder);
        };
        swap.accept(bean);
        swaps.put(name, swap);
        return forwarder;
    }

    private boolean isPlainSingleton(String name) {
        return beans.containsBeanDefinition(name)
                && beans.getBeanDefinition(name).isSingleton()
                && beans.getBeanDefinition(name).getFactoryMethodName() == null;
    }

    private static boolean isPlainData(Class<?> type) {
        if (!type.isAnnotationPresent(ConfigurationProperties.class)
                || type.getName().startsWith("org.springframework.")
                || Modifier.isFinal(type.getModifiers())
                || Stream.of(type.getDeclaredConstructors())
                        .anyMatch(one -> one.getParameterCount() > 0 || Modifier.isPrivate(one.getModifiers()))) {
            return false;
        }
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
        List<Method> methods =
                List.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS));
        Stream<Class<?>> annotations = Stream.<AnnotatedElement>concat(fields.stream(), methods.stream())
                .flatMap(member -> Stream.of(member.getAnnotations()))
                .map(Annotation::annotationType);
        return fields.stream().allMatch(field -> Modifier.isPrivate(field.getModifiers()))
                && methods.stream().noneMatch(method -> Modifier.isFinal(method.getModifiers()))
                && Stream.concat(annotations, ClassUtils.getAllInterfacesForClassAsSet(type).stream())
                        .noneMatch(
                                used -> CONTAINER_TYPES.matcher(used.getName()).matches());
    }

    /** Replaces the object behind a bean. Returns false if the bean must be bound again in place instead. */
    boolean trySwap(String name, Supplier<Object> next) {
        Consumer<Object> swap = swaps.get(name);
        if (swap != null) {
            swap.accept(next.get());
        }
        return swap != null;
    }

    /** Other proxies wrap the forwarder. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
