package dev.pharos.cli.frame.output;

/** An output format for all responses. */
public interface ResponseFormat extends KeyFormat, AdminFormat, UserFormat {}
