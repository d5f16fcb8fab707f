/** Propagates global transactions through gRPC's channels, and runs the calls of its servers in them. */
@NullMarked
package dev.concordat.participant.internal.adapter.grpc;

import org.jspecify.annotations.NullMarked;
