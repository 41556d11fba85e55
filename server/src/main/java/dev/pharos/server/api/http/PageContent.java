package dev.pharos.server.api.http;

import java.io.IOException;
import java.io.OutputStream;

/** Writes the content of a page. Called on the executor for slow pages. */
@FunctionalInterface
public interface PageContent {
    void write(OutputStream out) throws IOException;
}
