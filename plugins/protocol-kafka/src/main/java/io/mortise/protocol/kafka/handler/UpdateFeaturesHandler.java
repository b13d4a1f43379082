// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles UpdateFeatures. A request for the current levels of the {@link Features} succeeds; any
 * other level fails the whole request.
 */
public final class UpdateFeaturesHandler implements RequestHandler<UpdateFeaturesRequestData> {
    @Override
    public void handle(Request<UpdateFeaturesRequestData> request) {
        var response = new UpdateFeaturesResponseData().setErrorMessage(null);
        String fault = fault(request.message());
        if (!Access.broker(request.connection().identity(), Operation.ALTER)) {
            Errors denied = Errors.CLUSTER_AUTHORIZATION_FAILED;
            response.setErrorCode(denied.code()).setErrorMessage(denied.message());
        } else if (fault != null) {
            response.setErrorCode(Errors.INVALID_UPDATE_VERSION.code()).setErrorMessage(fault);
        } else {
            for (FeatureUpdateKey update : request.message().featureUpdates()) {
                response.results()
                        .add(
                                new UpdatableFeatureResult()
                                        .setFeature(update.feature())
                                        .setErrorMessage(null));
            }
        }
        request.respond(response);
    }

    private static @Nullable String fault(UpdateFeaturesRequestData asked) {
        for (FeatureUpdateKey update : asked.featureUpdates()) {
            short level = Features.level(update.feature());
            if (update.maxVersionLevel() != level) {
                return "feature levels are fixed by the Mortise release: "
                        + update.feature()
                        + " has level "
                        + level
                        + " and cannot be set to "
                        + update.maxVersionLevel();
            }
        }
        return null;
    }
}
