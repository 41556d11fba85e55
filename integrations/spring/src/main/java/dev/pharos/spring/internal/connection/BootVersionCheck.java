package dev.pharos.spring.internal.connection;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/** Fails startup on an unsupported version of Spring Boot, before a missing class causes an obscure error. */
final class BootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    /** The build of the other artifact replaces this value. */
    private static final String SUPPORTED_BOOT = "4.";

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        String version = SpringBootVersion.getVersion();
        if (version != null && !version.startsWith(SUPPORTED_BOOT)) {
            throw new PharosStartupException(
                    "This Pharos starter requires Spring Boot " + SUPPORTED_BOOT + "x, but the application uses "
                            + version + ".",
                    "Use dev.pharos:spring-boot-starter-pharos with Spring Boot 4, and"
                            + " dev.pharos:spring-boot3-starter-pharos"
                            + " with Spring Boot 3.5.",
                    null);
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
