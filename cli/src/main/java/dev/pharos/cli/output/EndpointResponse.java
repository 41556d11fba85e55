package dev.pharos.cli.output;

/** The response of one endpoint. */
public record EndpointResponse<A>(String endpoint, A response) {}
