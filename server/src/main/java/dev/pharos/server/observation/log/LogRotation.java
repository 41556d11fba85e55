package dev.pharos.server.observation.log;

/**
 * Options for rotating the log file.
 *
 * @param maxMegabytes size at which a new file starts
 * @param maxAgeDays days to keep old files; 0 keeps them forever
 * @param maxBackups number of old files to keep; 0 keeps all
 * @param localTime whether the names of old files contain local time rather than UTC
 */
public record LogRotation(int maxMegabytes, int maxAgeDays, int maxBackups, boolean localTime) {}
