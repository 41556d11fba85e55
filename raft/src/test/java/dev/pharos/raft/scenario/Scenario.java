package dev.pharos.raft.scenario;

import dev.pharos.raft.scenario.ScenarioFile.Block;
import dev.pharos.raft.scenario.command.Arguments;
import dev.pharos.raft.scenario.command.Commands;
import dev.pharos.raft.scenario.stage.ScenarioGroup;
import dev.pharos.raft.scenario.stage.Transcript;
import java.util.ArrayList;
import java.util.List;

/** Runs all blocks of a scenario, whether or not the output is as expected. */
final class Scenario {
    private final ScenarioGroup group = new ScenarioGroup();
    private final Transcript transcript = new Transcript();

    private Scenario() {}

    /** Returns the scenario with the actual output. */
    static ScenarioFile play(ScenarioFile file) {
        Scenario scenario = new Scenario();
        List<Block> played = new ArrayList<>();
        for (Block block : file.blocks()) {
            played.add(block.isComment() ? block : scenario.play(block));
        }
        return new ScenarioFile(played);
    }

    private Block play(Block block) {
        for (String line : block.commands()) {
            if (!line.startsWith("#")) {
                run(line, block);
            }
        }
        return block.expecting(transcript.take());
    }

    private void run(String line, Block block) {
        List<String> words = List.of(line.trim().split("\\s+"));
        Arguments arguments = new Arguments(words.subList(1, words.size()));
        try {
            Commands.named(words.get(0)).run(group, arguments, transcript);
            arguments.rejectUnknownOptions();
        } catch (RuntimeException failure) {
            throw new AssertionError(
                    "block at line " + block.line() + ", \"" + line + "\": " + failure.getMessage(), failure);
        }
    }
}
