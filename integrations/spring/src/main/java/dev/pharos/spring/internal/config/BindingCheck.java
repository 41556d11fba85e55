package dev.pharos.spring.internal.config;

import dev.pharos.formats.internal.config.InvalidConfigException;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/**
 * Binds properties to throwaway objects, to check whether the application would accept them. The check includes
 * properties that only the next startup would bind. Not thread-safe.
 */
final class BindingCheck {
    private final ConfigurableApplicationContext context;
    private final ApplicationConversionService conversions = new ApplicationConversionService();
    private @Nullable Validator validator;

    BindingCheck(ConfigurableApplicationContext context) {
        this.context = context;
        ApplicationConversionService.addBeans(
                conversions, context.getBeanFactory(), ConfigurationPropertiesBinding.VALUE);
    }

    /**
     * Checks a change.
     *
     * @param beans the beans that the change affects
     * @throws InvalidConfigException with the key and the reason
     */
    void check(ConfigChange change, Collection<ConfigurationPropertiesBean> beans) {
        List<Consumer<ConfigurableEnvironment>> bindings = new ArrayList<>();
        bindings.add(
                environment -> binder(environment).bind("logging.level", Bindable.mapOf(String.class, LogLevel.class)));
        beans.forEach(bean -> bindings.add(environment -> bindNewInstance(bean, environment, handler(bean))));
        addValues(bindings);
        for (Consumer<ConfigurableEnvironment> binding : bindings) {
            Optional<InvalidConfigException> failure = failureOf(binding, change.next(), change);
            // A binding that also fails with the current values cannot be checked in this way.
            if (failure.isPresent()
                    && !failure.map(Throwable::getMessage)
                            .equals(failureOf(binding, context.getEnvironment(), change)
                                    .map(Throwable::getMessage))) {
                throw failure.get();
            }
        }
    }

    /** Returns a new object of a bean's class, with the values of an environment. */
    Object bindNewInstance(ConfigurationPropertiesBean bean, ConfigurableEnvironment environment, BindHandler handler) {
        Bindable<?> original = bean.asBindTarget();
        Bindable<?> target = Bindable.of(ClassUtils.getUserClass(Objects.requireNonNull(bean.getInstance())))
                .withAnnotations(original.getAnnotations())
                .withBindMethod(original.getBindMethod());
        return binder(environment).bindOrCreate(bean.getAnnotation().prefix(), target, handler);
    }

    private Binder binder(ConfigurableEnvironment environment) {
        return new Binder(
                ConfigurationPropertySources.get(environment),
                new PropertySourcesPlaceholdersResolver(environment),
                conversions,
                context.getBeanFactory()::copyRegisteredEditorsTo);
    }

    BindHandler handler(ConfigurationPropertiesBean bean) {
        BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
        if (bean.getAnnotation().ignoreInvalidFields()) {
            handler = new IgnoreErrorsBindHandler(handler);
        }
        if (!bean.getAnnotation().ignoreUnknownFields()) {
            handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
        }
        if (bean.asBindTarget().getAnnotation(Validated.class) != null
                && ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader())) {
            validator = validator == null ? BeanValidation.create() : validator;
            handler = new ValidationBindHandler(handler, validator);
        }
        return bean.getInstance() instanceof Validator own ? new ValidationBindHandler(handler, own) : handler;
    }

    /** Loaded only if the application has the library. */
    private static final class BeanValidation {
        static Validator create() {
            LocalValidatorFactoryBean factory = new LocalValidatorFactoryBean();
            factory.afterPropertiesSet();
            return factory;
        }
    }

    /** Adds each field and parameter with {@code @Value}. */
    private void addValues(List<Consumer<ConfigurableEnvironment>> bindings) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String name : beans.getBeanDefinitionNames()) {
            List<Executable> methods = new ArrayList<>();
            if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                    && definition.getResolvedFactoryMethod() != null) {
                methods.add(definition.getResolvedFactoryMethod());
            }
            Class<?> type = beans.getType(name, false);
            try {
                if (type != null) {
                    methods.addAll(List.of(ClassUtils.getUserClass(type).getDeclaredConstructors()));
                    ReflectionUtils.doWithFields(
                            type,
                            field -> addValue(field.getAnnotation(Value.class), new TypeDescriptor(field), bindings),
                            field -> field.isAnnotationPresent(Value.class));
                    ReflectionUtils.doWithMethods(
                            type, methods::add, method -> method.isAnnotationPresent(Value.class));
                }
            } catch (LinkageError | IllegalStateException incomplete) {
                // A class that refers to a missing library has nothing that Spring could have injected.
            }
            for (Executable method : methods) {
                for (int index = 0; index < method.getParameterCount(); index++) {
                    MethodParameter parameter = MethodParameter.forExecutable(method, index);
                    Value value = parameter.hasParameterAnnotation(Value.class)
                            ? parameter.getParameterAnnotation(Value.class)
                            : parameter.getMethodAnnotation(Value.class);
                    if (value != null) {
                        addValue(value, new TypeDescriptor(parameter), bindings);
                    }
                }
            }
        }
    }

    private void addValue(
            @Nullable Value value, TypeDescriptor type, List<Consumer<ConfigurableEnvironment>> bindings) {
        if (value == null) {
            return;
        }
        bindings.add(environment -> {
            String property = value.value().replaceFirst("(?s).*?\\$\\{([^:}]*).*", "$1");
            try {
                String text = environment.resolveRequiredPlaceholders(value.value());
                if (!text.contains("#{")) {
                    context.getBeanFactory().getTypeConverter().convertIfNecessary(text, type.getType(), type);
                }
            } catch (RuntimeException wrong) {
                throw new WrongValueException(property, type.getResolvableType().toString(), wrong);
            }
        });
    }

    private static final class WrongValueException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final String property;

        WrongValueException(String property, String type, Throwable cause) {
            super(type, cause);
            this.property = property;
        }
    }

    private static Optional<InvalidConfigException> failureOf(
            Consumer<ConfigurableEnvironment> binding, ConfigurableEnvironment environment, ConfigChange change) {
        try {
            binding.accept(environment);
            return Optional.empty();
        } catch (BindException failure) {
            return Optional.of(explain(failure, change));
        } catch (WrongValueException failure) {
            return Optional.of(rejection(
                    failure.property,
                    " cannot be bound to " + failure.getMessage() + ": " + reasonOf(failure),
                    change));
        }
    }

    private static InvalidConfigException explain(BindException failure, ConfigChange change) {
        if (failure.getCause() instanceof BindValidationException invalid) {
            var error = invalid.getValidationErrors().getAllErrors().stream()
                    .min(Comparator.comparing(Object::toString))
                    .orElseThrow();
            String field = error instanceof FieldError named ? "." + named.getField() : "";
            return rejection(
                    invalid.getValidationErrors().getName() + field,
                    " is invalid: " + error.getDefaultMessage(),
                    change);
        }
        return rejection(
                failure.getName().toString(),
                " cannot be bound to " + failure.getTarget().getType() + ": " + reasonOf(failure),
                change);
    }

    private static String reasonOf(Throwable failure) {
        return String.valueOf(NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
    }

    private static InvalidConfigException rejection(String property, String reason, ConfigChange change) {
        return new InvalidConfigException(change.keyOf(property), property + reason, null);
    }
}
