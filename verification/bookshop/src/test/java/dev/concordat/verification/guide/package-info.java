/** What the docs tell a newcomer to write and to type, written and typed. */
@NullMarked
package dev.concordat.verification.guide;

import org.jspecify.annotations.NullMarked;
