package dev.pharos.testservers;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs all tests of a class against Pharos, and then against the installed etcd. The run against etcd is one of
 * the long tests, and has etcd as its prerequisite.
 *
 * <pre>{@code
 * @EveryServer
 * final class LockTest {
 *     private final Client client;
 *
 *     LockTest(TestServer server) {
 *         client = Client.connect(server.endpoint());
 *     }
 *
 *     @AfterEach
 *     void stop() {
 *         client.close();
 *     }
 * }
 * }</pre>
 *
 * Constructors, tests, {@code @BeforeEach} and {@code @AfterEach} methods can have a {@link TestServer} parameter. All
 * tests of a class share the server and its data. {@code @BeforeAll} runs once for both servers and can't have the
 * parameter.
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("every-server")
@ClassTemplate
@ExtendWith(EachServerExtension.class)
public @interface EveryServer {}
