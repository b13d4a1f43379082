// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.client5.http.routing.HttpRoutePlanner;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.io.entity.HttpEntityWrapper;
import org.apache.hc.core5.http.protocol.HttpContext;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Has large bodies written in pieces of 128 KB, where the HTTP client would make a system call for
 * every 8 KB. The SDK has no setting for that, and shows the client's request only to a route
 * planner. The routes are the default ones.
 */
final class LargeWrites implements HttpRoutePlanner {
    private static final int WRITE_BYTES = 128 << 10;

    private final HttpRoutePlanner routes =
            new DefaultRoutePlanner(DefaultSchemePortResolver.INSTANCE);

    @Override
    public HttpRoute determineRoute(HttpHost target, HttpContext context) throws HttpException {
        return routes.determineRoute(target, context);
    }

    @Override
    public HttpRoute determineRoute(HttpHost target, HttpRequest request, HttpContext context)
            throws HttpException {
        if (request instanceof ClassicHttpRequest upload
                && upload.getEntity() != null
                && upload.getEntity().getContentLength() > WRITE_BYTES) {
            upload.setEntity(new Body(upload.getEntity()));
        }
        return routes.determineRoute(target, request, context);
    }

    private static final class Body extends HttpEntityWrapper {
        Body(HttpEntity original) {
            super(original);
        }

        /** The SDK creates a new body for each attempt. */
        @Override
        public boolean isRepeatable() {
            return false;
        }

        @Override
        public void writeTo(OutputStream target) throws IOException {
            byte[] piece = new byte[WRITE_BYTES];
            try (InputStream content = getContent()) {
                for (int length; (length = content.read(piece)) >= 0; ) {
                    target.write(piece, 0, length);
                }
            }
        }
    }
}
