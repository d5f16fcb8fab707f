/**
 * HTTP server support: reads the transaction header, and adds the branch list to the response.
 */
@NullMarked
package dev.concordat.participant.internal.adapter.servlet;

import org.jspecify.annotations.NullMarked;
