// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The resources below {@code /api/v1}, which the control socket, the command line and HTTP share.
 * Bodies are JSON; a refusal is {@code {"reason": ..., "message": ...}}. The resource {@code
 * openapi.yaml} in this package describes its routes ({@code OpenApiTest}).
 *
 * <p>Imports {@code audit}, {@code backup}, {@code client}, {@code config}, {@code directory},
 * {@code listener}, {@code metadata}, {@code metrics}, {@code partition}, {@code partition.move},
 * {@code partition.settings}, {@code queue}, {@code quota}, {@code routing}, {@code runtime},
 * {@code security}, {@code session}, {@code topic}, {@code traffic}.
 *
 * <ul>
 *   <li>A user may do only what the rules allow ({@code AdminAccessTest}).
 *   <li>A malformed request is refused, and an internal failure becomes an error response instead
 *       of propagating ({@code AdminRouterTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.admin;

import org.jspecify.annotations.NullMarked;
