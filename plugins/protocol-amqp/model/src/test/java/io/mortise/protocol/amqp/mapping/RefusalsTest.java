// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.concurrent.CompletionException;

class RefusalsTest {
    @ParameterizedTest
    @CsvSource({
        "NOT_AUTHORIZED, ACCESS_REFUSED",
        "BAD_CREDENTIALS, ACCESS_REFUSED",
        "UNKNOWN_RESOURCE, NOT_FOUND",
        "SHUTTING_DOWN, CONNECTION_FORCED",
        "UNSUPPORTED, NOT_IMPLEMENTED",
        "TOO_LARGE, PRECONDITION_FAILED",
        "QUOTA_EXCEEDED, RESOURCE_ERROR",
        "NOT_LEADER, RESOURCE_ERROR",
        "STORAGE_FAILED, INTERNAL_ERROR"
    })
    void aClientIsToldByAReplyCodeAndInWords(Reason reason, ReplyCode code) {
        AmqpException error = Refusals.error(new Refusal(reason, "what is wrong"));
        assertThat(error.code()).isEqualTo(code);
        assertThat(error).hasMessageContaining("what is wrong");
    }

    @Test
    void theErrorBehindAStageIsFound() {
        AmqpException error = new AmqpException(ReplyCode.NOT_FOUND, "no queue");
        assertThat(Refusals.error(error)).isSameAs(error);
        assertThat(Refusals.error(new CompletionException(error))).isSameAs(error);
        Throwable refused = new Refusal(Reason.NOT_AUTHORIZED, "no").asException();
        assertThat(Refusals.error(new CompletionException(refused)).code())
                .isEqualTo(ReplyCode.ACCESS_REFUSED);
    }

    @Test
    void aBugIsNoAnswer() {
        Throwable bug = new ArithmeticException("a bug");
        assertThatThrownBy(() -> Refusals.error(new CompletionException(bug))).hasCause(bug);
    }
}
