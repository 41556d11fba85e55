package dev.pharos.spring.messaging;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.app.Pharos;
import dev.pharos.app.RecipeScope;
import dev.pharos.recipes.Codec;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.topic.InternalTopics;
import dev.pharos.recipes.topic.Topic;
import dev.pharos.recipes.topic.TopicMessage;
import dev.pharos.spring.coordination.PharosLeaderOnly;
import dev.pharos.wire.Internal;
import dev.pharos.wire.value.Bytes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@link PharosListener} methods, and runs them while the application does.
 *
 * @hidden
 */
@Internal
public final class ListenerContainer implements SmartInitializingSingleton, SmartLifecycle {
    private final ConfigurableListableBeanFactory beans;
    private final Pharos pharos;
    private final PharosMessaging messaging;
    private final boolean isOffline;

    @GuardedBy("this")
    private final List<Listener> listeners = new ArrayList<>();

    @GuardedBy("this")
    private final Set<String> groups = new HashSet<>();

    @GuardedBy("this")
    private List<Supplier<CompletableFuture<?>>> stops = List.of();

    private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

    private interface Listener {
        /** Returns the action that stops the listener. */
        Supplier<CompletableFuture<?>> start();
    }

    public ListenerContainer(
            ConfigurableListableBeanFactory beans, Pharos pharos, PharosMessaging messaging, boolean isOffline) {
        this.beans = beans;
        this.pharos = pharos;
        this.messaging = messaging;
        this.isOffline = isOffline;
    }

    /** Looks at types instead of instances, so that lazy beans are found too. */
    @Override
    public synchronized void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForType(Object.class, false, false)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
            if (type != null && !type.getName().startsWith("org.springframework.")) {
                MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<PharosListener>)
                                method -> AnnotatedElementUtils.findMergedAnnotation(method, PharosListener.class))
                        .forEach((method, annotation) -> add(beans.getBean(name), method, annotation));
            }
        }
    }

    private synchronized void add(Object bean, Method method, PharosListener annotation) {
        try {
            boolean isQueue = !annotation.queue().isEmpty();
            Class<?> delivery = isQueue ? ClaimedItem.class : TopicMessage.class;
            Class<?>[] parameters = method.getParameterTypes();
            Assert.isTrue(isQueue == annotation.topic().isEmpty(), "set either queue or topic");
            Assert.isTrue(
                    (parameters.length == 1 || (parameters.length == 2 && parameters[1] == delivery))
                            && parameters[0] != delivery,
                    "the method must take the value, and optionally a " + delivery.getSimpleName());
            Assert.isTrue(
                    method.getReturnType() == void.class
                            && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
                            && !AnnotatedElementUtils.hasAnnotation(AopUtils.getTargetClass(bean), Async.class)
                            && !AnnotatedElementUtils.hasAnnotation(method, PharosLeaderOnly.class),
                    "its return acknowledges the value, so it must be void, and neither @Async nor @PharosLeaderOnly");
            Type valueType = GenericTypeResolver.resolveType(
                    method.getGenericParameterTypes()[0], AopUtils.getTargetClass(bean));
            Invoker invoker = new Invoker(
                    bean, AopUtils.selectInvocableMethod(method, bean.getClass()), messaging.codecOf(valueType));
            RecipeScope scope = annotation.share().isEmpty() ? pharos : pharos.shared(resolve(annotation.share()));
            listeners.add(isQueue ? ofQueue(scope, annotation, invoker) : ofTopic(scope, annotation, invoker));
        } catch (IllegalArgumentException | IllegalStateException invalid) {
            throw new IllegalStateException(
                    "Cannot use " + ClassUtils.getQualifiedMethodName(method) + " as a @PharosListener: "
                            + invalid.getMessage(),
                    invalid);
        }
    }

    private Listener ofQueue(RecipeScope scope, PharosListener annotation, Invoker invoker) {
        String name = resolve(annotation.queue());
        int concurrency = Integer.parseInt(resolve(annotation.concurrency()));
        Assert.isTrue(
                concurrency > 0 && annotation.group().isEmpty(),
                "a queue needs a positive concurrency, and has no group");
        return () -> scope.queue(name).startWorkers(concurrency, item -> invoker.call(item.value(), item))::closeAsync;
    }

    private synchronized Listener ofTopic(RecipeScope scope, PharosListener annotation, Invoker invoker) {
        Topic topic = scope.topic(resolve(annotation.topic()));
        String group = annotation.group().isEmpty() ? pharos.application() : resolve(annotation.group());
        Assert.isTrue(
                resolve(annotation.concurrency()).equals("1"),
                "a topic is consumed in order, so its concurrency must be 1");
        Assert.isTrue(
                groups.add(topic + group),
                "another method has the group " + group
                        + ", and only one of them would receive messages; set a different group");
        return () ->
                InternalTopics.join(topic, scope.session(), group, message -> invoker.call(message.value(), message));
    }

    private String resolve(String attribute) {
        return beans.getBean(Environment.class).resolveRequiredPlaceholders(attribute);
    }

    private record Invoker(Object bean, Method method, Codec<Object> codec) {
        void call(Bytes value, Object delivery) throws Exception {
            ReflectionUtils.makeAccessible(method);
            // The client's threads may not see the application's classes.
            ClassLoader previous =
                    ClassUtils.overrideThreadContextClassLoader(bean.getClass().getClassLoader());
            try {
                method.invoke(
                        bean,
                        Arrays.copyOf(
                                new Object[] {codec.decode(value.toByteArray()), delivery},
                                method.getParameterCount()));
            } catch (InvocationTargetException thrown) {
                ReflectionUtils.rethrowException(thrown.getTargetException());
            } finally {
                ClassUtils.overrideThreadContextClassLoader(previous);
            }
        }
    }

    @Override
    public synchronized void start() {
        if (!isRunning() && !isOffline && !listeners.isEmpty()) {
            stops = listeners.stream().map(Listener::start).toList();
            stopped = new CompletableFuture<>();
            // All threads of the client are daemons.
            Thread keepAlive = new Thread(stopped::join, "pharos-listeners");
            keepAlive.setDaemon(false);
            keepAlive.start();
        }
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public synchronized void stop(Runnable whenStopped) {
        stopped.complete(null);
        whenDone(
                CompletableFuture.allOf(stops.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new)),
                (done, failure) -> whenStopped.run());
        stops = List.of();
    }

    @Override
    public boolean isRunning() {
        return !stopped.isDone();
    }
}
