package dev.pharos.raft.storage;

import java.util.zip.CRC32C;

/**
 * A CRC-32C that can continue from an earlier value. The JDK's implementation always starts from the beginning, but
 * four bytes are enough to bring it into any state. They are computed by running the register backwards through 32 zero
 * bits from the wanted state, and taking the difference to the initial state. Not thread-safe.
 */
final class RunningCrc {
    private static final int POLYNOMIAL = 0x82F63B78;

    private final CRC32C crc = new CRC32C();

    RunningCrc(int start) {
        startFrom(start);
    }

    void startFrom(int value) {
        crc.reset();
        if (value == 0) {
            return;
        }
        int register = ~value;
        for (int bit = 0; bit < 32; bit++) {
            boolean carried = register < 0;
            register = carried ? (register ^ POLYNOMIAL) << 1 | 1 : register << 1;
        }
        int prefix = ~register;
        for (int shift = 0; shift < 32; shift += 8) {
            crc.update(prefix >>> shift & 0xFF);
        }
    }

    void update(byte[] bytes, int from, int length) {
        crc.update(bytes, from, length);
    }

    int value() {
        return (int) crc.getValue();
    }
}
