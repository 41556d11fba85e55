package dev.pharos.server.api.http;

import dev.pharos.server.network.http.json.ProtobufJsonWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;

/** Writes the page {@code /debug/vars}: variables of the process, in the format of Go's {@code expvar} package. */
final class DebugVars {
    private DebugVars() {}

    /** Writes the variables. The command line contains only the program, because arguments may contain secrets. */
    static void write(OutputStream out) throws IOException {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        long collections = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
        ByteBuf command = Unpooled.buffer();
        ProtobufJsonWriter.string(ProcessHandle.current().info().command().orElse("java"), command);
        ByteBuf page = Unpooled.buffer();
        ByteBufUtil.writeAscii(page, "{\n\"cmdline\": [");
        page.writeBytes(command);
        ByteBufUtil.writeAscii(page, "],\n\"file_descriptor_limit\": " + descriptorLimit());
        ByteBufUtil.writeAscii(
                page,
                ",\n\"memstats\": {\"HeapAlloc\":" + heap.getUsed() + ",\"HeapSys\":" + heap.getCommitted()
                        + ",\"NumGC\":" + collections + "}\n}\n");
        out.write(page.toString(StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
    }

    private static long descriptorLimit() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
    }
}
