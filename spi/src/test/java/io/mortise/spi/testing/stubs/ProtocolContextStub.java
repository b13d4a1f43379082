// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TransientDefinitions;
import io.mortise.spi.transaction.Transaction;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** A base for a fake {@link ProtocolContext} without transactions, an audit log or supervision. */
public interface ProtocolContextStub extends ProtocolContext {
    @Override
    default Transaction beginTransaction() {
        throw new RefusedException(Reason.UNSUPPORTED, "this broker does not support transactions");
    }

    @Override
    default @Nullable TransientDefinitions transientDefinitions() {
        return null;
    }

    @Override
    default Audit audit() {
        return _ -> CompletableFuture.completedFuture(null);
    }

    @Override
    default ClientSupervision supervision() {
        return ClientSupervision.none();
    }
}
