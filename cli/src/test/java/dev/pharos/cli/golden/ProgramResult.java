package dev.pharos.cli.golden;

/** The exit code and the output of a program that a test has run. */
public record ProgramResult(int status, String out, String err) {}
