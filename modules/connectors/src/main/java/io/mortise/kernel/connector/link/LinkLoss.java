// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import java.util.List;
import java.util.Map;

/**
 * What a forced promotion, or the deletion of a link, gives up.
 *
 * @param lags the number of offsets of each topic that stay uncopied, as last known; -1 if that is
 *     unknown
 * @param findings describe the other losses
 */
public record LinkLoss(Map<String, Long> lags, List<String> findings) {}
