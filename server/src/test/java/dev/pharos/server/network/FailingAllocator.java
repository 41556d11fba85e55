package dev.pharos.server.network;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledDirectByteBuf;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An allocator whose direct memory a test can exhaust. Thread-safe. */
public final class FailingAllocator extends AbstractByteBufAllocator {
    private final Queue<ByteBuf> allocated = new ConcurrentLinkedQueue<>();
    private volatile int maxBytes = Integer.MAX_VALUE;

    public FailingAllocator() {
        super(true);
    }

    /** From now on, no direct buffer can be created with more than this capacity, or grow beyond it. */
    public void failAbove(int bytes) {
        maxBytes = bytes;
    }

    public void recover() {
        maxBytes = Integer.MAX_VALUE;
    }

    public boolean isAllReleased() {
        return allocated.stream().allMatch(buffer -> buffer.refCnt() == 0);
    }

    private int checked(int capacity) {
        if (capacity > maxBytes) {
            throw new OutOfMemoryError("planted failure to allocate " + capacity + " bytes");
        }
        return capacity;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        ByteBuf buffer = new UnpooledDirectByteBuf(this, checked(initialCapacity), maxCapacity) {
            @Override
            public ByteBuf capacity(int newCapacity) {
                return super.capacity(checked(newCapacity));
            }
        };
        allocated.add(buffer);
        return buffer;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return Unpooled.buffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
