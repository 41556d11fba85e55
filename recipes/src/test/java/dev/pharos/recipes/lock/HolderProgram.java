package dev.pharos.recipes.lock;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.session.Session;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Holds a lock and a permit. For each line that it reads, it prints for both whether it considers them held and whether
 * it can write.
 */
final class HolderProgram {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private HolderProgram() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Client client = Client.connect(arguments[0]);
                Session session = Session.open(client, Duration.ofSeconds(5));
                LockHandle lock = DistributedLock.of(session, arguments[1]).acquire(TIMEOUT);
                LockHandle permit =
                        DistributedSemaphore.of(session, arguments[2], 1).acquire(TIMEOUT)) {
            out.println("holds");
            while (in.readLine() != null) {
                out.println("lock: " + state(lock) + "; permit: " + state(permit));
            }
        }
    }

    private static String state(LockHandle handle) {
        return "safe " + handle.isHeld() + ", writes " + writes(handle);
    }

    private static boolean writes(LockHandle handle) {
        try {
            return handle.commit(Txn.of(Put.of("result", "late"))).succeeded();
        } catch (LockLostException lost) {
            return false;
        }
    }
}
