/** Tests of node selection and retries, and of the interpretation of responses. */
@NullMarked
package dev.concordat.participant.internal.request;

import org.jspecify.annotations.NullMarked;
