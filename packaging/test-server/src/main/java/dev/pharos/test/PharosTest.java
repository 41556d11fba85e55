package dev.pharos.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.TestPropertySource;

/**
 * A {@code @SpringBootTest} that runs an embedded Pharos server on a free port, with an empty store. Tests that share
 * an application context also share the server. The application must use the Pharos Spring Boot starter.
 * To simulate an outage, inject the {@link LocalCluster}, and stop its member.
 *
 * <pre>{@code
 * @PharosTest(webEnvironment = WebEnvironment.RANDOM_PORT)
 * class OrdersTest {
 *     @Autowired Client pharos;
 * }
 * }</pre>
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SpringBootTest
@TestPropertySource(
        properties = {
            "pharos.embedded.enabled=true",
            "pharos.embedded.port=0",
            "pharos.embedded.data-dir=",
            "pharos.discovery.grace-period=0s",
            // Otherwise, a refresh would forget the properties of the test.
            "spring.cloud.refresh.additional-property-sources-to-retain=Inlined Test Properties"
        })
public @interface PharosTest {
    /** See {@link SpringBootTest#properties}. */
    @AliasFor(annotation = SpringBootTest.class)
    String[] properties() default {};

    /** See {@link SpringBootTest#classes}. */
    @AliasFor(annotation = SpringBootTest.class)
    Class<?>[] classes() default {};

    /** See {@link SpringBootTest#webEnvironment}. The application registers only if it has a real web server. */
    @AliasFor(annotation = SpringBootTest.class)
    SpringBootTest.WebEnvironment webEnvironment() default SpringBootTest.WebEnvironment.MOCK;
}
