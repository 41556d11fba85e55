package dev.pharos.testkit.architecture.planted.leak;

import dev.pharos.testkit.architecture.planted.leak.internal.Pipe;
import java.util.List;

public interface Tap {
    List<Pipe> pipes();
}
