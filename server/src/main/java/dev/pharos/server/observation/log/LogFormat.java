package dev.pharos.server.observation.log;

/** The format of a log line. */
public enum LogFormat {
    /** A JSON object. */
    JSON,
    /** Columns separated by tabs, with the fields as a JSON object at the end. */
    CONSOLE
}
