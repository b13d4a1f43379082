// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The checks before a connector is stored, and before its tasks start. */
class ConnectorStartTest {
    private final ConnectorNode node = new ConnectorNode();
    private volatile @Nullable Reason refusal;
    private volatile Guarantee guarantee = Guarantee.AT_LEAST_ONCE;

    ConnectorStartTest() throws IOException {
        node.topic("t", 1);
        node.install(
                new MemorySystem() {
                    @Override
                    public List<SettingFault> validate(Settings settings) {
                        Reason reason = refusal;
                        if (reason != null) {
                            throw new RefusedException(reason, "no answer");
                        }
                        return List.of();
                    }

                    @Override
                    public Guarantee guarantee(Settings settings) {
                        return guarantee;
                    }
                });
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private void restartRefused(Reason reason) {
        node.connector("c", List.of("t"), Map.of());
        node.await("c", State.RUNNING);
        refusal = reason;
        node.runtime.restart("c");
    }

    /** A call into the plugin that times out is refused with the same reason. */
    @Test
    void startThatIsRefusedForNowIsRetried() {
        restartRefused(Reason.NOT_READY);
        assertThat(node.await("c", State.RETRYING).lastError()).isEqualTo("no answer");
        refusal = null;
        node.await("c", State.RUNNING);
    }

    @Test
    void startThatIsRefusedForGoodFails() {
        restartRefused(Reason.INVALID_CONFIG);
        node.await("c", State.FAILED);
    }

    @Test
    void connectorWithoutAGuaranteeNeedsAConfirmation() {
        guarantee = Guarantee.NONE;
        assertThatThrownBy(() -> node.connector("c", List.of("t"), Map.of()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("errors.loss.accepted: must be true");
        node.connector("c", List.of("t"), Map.of("errors.loss.accepted", "true"));
        node.await("c", State.RUNNING);
    }

    @Test
    void storedConnectorWithoutAGuaranteeFailsUntilItIsConfirmed() {
        guarantee = Guarantee.NONE;
        node.earlierConnector("c", List.of("t"));
        ConnectorStatus failed = node.await("c", State.FAILED);
        assertThat(failed.lastError()).contains("errors.loss.accepted: must be true");
        assertThat(failed.tasks()).isEmpty();
        ConnectorNode.done(
                node.runtime.update(
                        "c",
                        null,
                        Map.of("errors.loss.accepted", "true"),
                        it -> it,
                        ConnectorNode.OWNER));
        node.await("c", State.RUNNING);
    }
}
