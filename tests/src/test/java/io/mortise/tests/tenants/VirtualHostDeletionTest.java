// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;

/** AMQP clients that reconnect while their virtual host is being deleted. */
@Tag("system")
class VirtualHostDeletionTest extends TenantFixture {
    @Test
    void aDisconnectedClientCannotReturnDuringTheDeletion() throws Exception {
        Account root = new Account("root", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/barn", "");
        // Unlike a RabbitMQ permission, this rule outlasts the deletion.
        command(0, "acl add --tenant barn --user root --resource cluster *");
        for (int i = 0; i < 40; i++) { // prolongs the deletion
            asOwner(broker, 200, "POST /topics?tenant=barn", "{'name': 'hay" + i + "'}");
        }
        var closed = new CompletableFuture<Exception>();
        root.amqp(broker, "barn").addShutdownListener(closed::complete);
        var refusal =
                closed.thenApplyAsync(_ -> catchThrowable(() -> root.amqp(broker, "barn").abort()));

        call(root, 204, "DELETE", "/api/vhosts/barn", "");

        assertThat(refusal.get()).hasStackTraceContaining("access to vhost 'barn' refused");
        call(root, 201, "PUT", "/api/vhosts/barn", "");
        root.amqp(broker, "barn").close();
    }
}
