// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The resources below {@code /api/v1}, one set for the control socket, the command line and HTTP.
 * Bodies are JSON; a refusal is {@code {"reason": ..., "message": ...}}. {@code openapi.yaml}
 * beside the classes describes every route ({@code OpenApiTest}).
 *
 * <p>Imports {@code audit}, {@code backup}, {@code config}, {@code connector}, {@code delivery},
 * {@code directory}, {@code held}, {@code listener}, {@code metadata}, {@code metrics}, {@code
 * partition}, {@code queue}, {@code routing}, {@code runtime}, {@code security}, {@code session},
 * {@code topic}.
 *
 * <ul>
 *   <li>A user may do what the rules allow, and nothing else ({@code AdminAccessTest}).
 *   <li>A malformed request is refused, and a failure inside is answered, not passed on ({@code
 *       AdminRouterTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.admin;

import org.jspecify.annotations.NullMarked;
