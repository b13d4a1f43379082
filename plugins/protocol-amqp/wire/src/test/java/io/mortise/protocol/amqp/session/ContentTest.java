// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder.ContentHeader;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ContentTest {
    private static final BasicPublish PUBLISH = new BasicPublish(0, "x", "k", false, false);

    private final Content content = new Content();

    private static ContentHeader header(long size) {
        return new ContentHeader(60, size, BasicProperties.NONE);
    }

    private boolean body(String text) {
        ByteBuf part = Unpooled.copiedBuffer(text, UTF_8);
        try {
            return content.body(part, UnpooledByteBufAllocator.DEFAULT);
        } finally {
            part.release();
        }
    }

    private String take() {
        ByteBuf whole = content.take();
        String text = whole.toString(UTF_8);
        whole.release();
        return text;
    }

    private static void refused(ReplyCode code, ThrowingCallable frame) {
        assertThatThrownBy(frame)
                .isInstanceOfSatisfying(
                        AmqpException.class, it -> assertThat(it.code()).isEqualTo(code));
    }

    @Test
    void aBodyComesInAnyNumberOfFrames() {
        content.begin(PUBLISH);
        assertThat(content.header(header(5), 10)).isFalse();
        assertThat(body("hello")).isTrue();
        assertThat(take()).isEqualTo("hello");
        content.begin(PUBLISH);
        content.header(header(5), 10);
        assertThat(body("he")).isFalse();
        assertThat(body("")).isFalse();
        assertThat(body("llo")).isTrue();
        assertThat(take()).isEqualTo("hello");
        content.begin(PUBLISH);
        assertThat(content.header(header(0), 10)).isTrue();
        assertThat(take()).isEmpty();
        assertThat(content.isDue()).isFalse();
    }

    @Test
    void everyFrameHasItsPlace() {
        refused(ReplyCode.UNEXPECTED_FRAME, () -> content.check(Frames.HEADER));
        content.begin(PUBLISH);
        refused(ReplyCode.UNEXPECTED_FRAME, () -> content.check(Frames.METHOD));
        refused(ReplyCode.UNEXPECTED_FRAME, () -> content.check(Frames.BODY));
        content.check(Frames.HEADER);
        ContentHeader other = new ContentHeader(10, 5, BasicProperties.NONE);
        refused(ReplyCode.UNEXPECTED_FRAME, () -> content.header(other, 10));
        content.header(header(5), 10);
        refused(ReplyCode.UNEXPECTED_FRAME, () -> content.check(Frames.HEADER));
        content.check(Frames.BODY);
        body("he");
        refused(ReplyCode.FRAME_ERROR, () -> body("llo!"));
        content.release();
        assertThat(content.isDue()).isFalse();
    }

    @Test
    void aMessageThatIsTooLargeIsRefusedBeforeItComes() {
        content.begin(PUBLISH);
        refused(ReplyCode.PRECONDITION_FAILED, () -> content.header(header(11), 10));
        refused(ReplyCode.PRECONDITION_FAILED, () -> content.header(header(-1), 10));
    }
}
