package dev.pharos.cli.frame.output;

/** The response of one endpoint. */
public record EndpointResponse<A>(String endpoint, A response) {}
