// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.protocol.kafka.session.Api;
import io.mortise.protocol.kafka.session.ApiTable;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.protocol.ProtocolContext;

import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the handlers that administer users, ACLs and quotas. */
public final class SecurityHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityHandlers.class);

    private SecurityHandlers() {}

    /** Adds the handlers to the API table. */
    public static void add(ApiTable apis, ProtocolContext context, ClientQuotas quotas) {
        var security = new SecurityAdministration(context.accessControl());
        apis.add(Api.DESCRIBE_ACLS, offEventLoop(context, new DescribeAclsHandler(security)))
                .add(Api.CREATE_ACLS, audited(context, new CreateAclsHandler(security)))
                .add(Api.DELETE_ACLS, audited(context, new DeleteAclsHandler(security)))
                .add(
                        Api.DESCRIBE_CLIENT_QUOTAS,
                        offEventLoop(context, new DescribeClientQuotasHandler(quotas)))
                .add(
                        Api.ALTER_CLIENT_QUOTAS,
                        audited(context, new AlterClientQuotasHandler(quotas)))
                .add(
                        Api.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        offEventLoop(context, new DescribeUserScramCredentialsHandler(security)))
                .add(
                        Api.ALTER_USER_SCRAM_CREDENTIALS,
                        audited(context, new AlterUserScramCredentialsHandler(security)));
    }

    private static <Q extends ApiMessage> RequestHandler<Q> audited(
            ProtocolContext context, RequestHandler<Q> handler) {
        return new AuditedHandler<>(context.audit(), offEventLoop(context, handler));
    }

    /**
     * Runs a handler outside the event loop, because it may scan up to 100,000 users, rules or
     * quotas.
     */
    private static <Q extends ApiMessage> RequestHandler<Q> offEventLoop(
            ProtocolContext context, RequestHandler<Q> handler) {
        return request ->
                context.scheduler()
                        .execute(
                                () -> {
                                    try {
                                        handler.handle(request);
                                    } catch (RuntimeException e) {
                                        LOG.error(
                                                "Unexpected error while handling Kafka request {};"
                                                        + " closing the connection",
                                                request.header(),
                                                e);
                                        KafkaConnection connection = request.connection();
                                        connection
                                                .loop()
                                                .execute(() -> connection.fail("internal error"));
                                    }
                                });
    }
}
