package dev.pharos.agent;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/** Runs the attacks over gRPC against an agent's process. Only runs by name: {@code -Dtest=AttacksOnTheAgent}. */
@Suite(failIfNoTests = false)
@SelectClasses(
        names = {
            "dev.pharos.server.hostile.GrpcAttackTest",
            "dev.pharos.server.hostile.FloodAttackTest",
            "dev.pharos.server.hostile.ReaderAttackTest"
        })
final class AttacksOnTheAgent {}
