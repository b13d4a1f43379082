// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.runtime.JvmMemory;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ReadBuffersTest {
    private static final class Sender {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final ReadBuffers buffers = ReadBuffers.of(channel);

        Sender() {
            buffers.established();
        }

        /** Returns how much of the available bytes one round of reads takes. */
        @SuppressWarnings("deprecation") // Netty's interface still names the handle's old type
        int round(int available) {
            var handle = buffers.newHandle();
            handle.reset(channel.config());
            int total = 0;
            do {
                int bytes = Math.min(handle.guess(), available - total);
                handle.attemptedBytesRead(handle.guess());
                handle.lastBytesRead(bytes);
                total += bytes;
            } while (handle.continueReading());
            handle.readComplete();
            return total;
        }
    }

    @Test
    void roundsShrinkOnlyWhileManyConnectionsSendInBulk() {
        int megabyte = 1 << 20;
        var watched = new Sender();
        List<Sender> others = new ArrayList<>();
        assertThat(watched.round(megabyte)).isEqualTo(megabyte);
        for (long i = 0; i < JvmMemory.maxDirectBytes() / megabyte / 8; i++) {
            others.add(new Sender());
            others.getLast().round(megabyte);
        }
        assertThat(watched.round(megabyte)).isLessThan(megabyte / 2);

        others.forEach(it -> it.round(10));
        assertThat(watched.round(megabyte)).isEqualTo(megabyte);
        others.forEach(it -> it.round(megabyte));
        others.forEach(it -> it.channel.close());
        assertThat(watched.round(megabyte)).isEqualTo(megabyte);
        watched.channel.close();
    }
}
