package dev.pharos.cli.output;

/** An output format for all responses. */
public interface ResponseFormat extends KeyFormat, AdminFormat, UserFormat {}
