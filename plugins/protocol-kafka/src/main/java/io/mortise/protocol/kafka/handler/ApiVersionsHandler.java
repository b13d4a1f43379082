// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.ApiTable;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;

import java.util.regex.Pattern;

/**
 * Handles ApiVersions, which lists the supported APIs and features. Allowed before authentication.
 */
public final class ApiVersionsHandler implements RequestHandler<ApiVersionsRequestData> {
    /** The valid syntax of a client software name or version (KIP-511). */
    private static final Pattern SOFTWARE =
            Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

    private static final short WITH_SOFTWARE = 3;

    private final ApiTable apis;

    /** Creates a handler that reads the API table on each request. */
    public ApiVersionsHandler(ApiTable apis) {
        this.apis = apis;
    }

    @Override
    public void handle(Request<ApiVersionsRequestData> request) {
        ApiVersionsRequestData asked = request.message();
        boolean legal =
                request.version() < WITH_SOFTWARE
                        || (SOFTWARE.matcher(asked.clientSoftwareName()).matches()
                                && SOFTWARE.matcher(asked.clientSoftwareVersion()).matches());
        if (legal) {
            request.connection()
                    .notes()
                    .software(asked.clientSoftwareName(), asked.clientSoftwareVersion());
        }
        request.respond(
                legal
                        ? Features.addTo(apis.versions(), request.version())
                        : new ApiVersionsResponseData()
                                .setErrorCode(Errors.INVALID_REQUEST.code()));
    }
}
