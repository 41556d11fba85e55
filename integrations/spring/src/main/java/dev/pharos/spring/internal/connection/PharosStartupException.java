package dev.pharos.spring.internal.connection;

import dev.pharos.client.model.PharosException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** The application can't start with its settings for Pharos. Spring Boot prints the message and the action. */
public final class PharosStartupException extends PharosException {
    private static final long serialVersionUID = 1;

    private final String action;

    /** Creates an exception with the action that the user can take. */
    public PharosStartupException(String message, String action, @Nullable Throwable cause) {
        super(message, cause);
        this.action = action;
    }

    /** Reports the exception without a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<PharosStartupException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, PharosStartupException cause) {
            return new FailureAnalysis(cause.getMessage(), cause.action, cause);
        }
    }
}
