/** Propagates global transactions through OkHttp, and observes how Retrofit converts the responses. */
@NullMarked
package dev.concordat.participant.internal.adapter.okhttp;

import org.jspecify.annotations.NullMarked;
