/**
 * A payout as a saga. {@code PayoutSaga} defines its steps: {@code Ledger} changes the
 * application's database, and {@code Bank} sends the money and looks it up. {@code
 * PayoutController} starts payouts.
 */
@NullMarked
package payouts;

import org.jspecify.annotations.NullMarked;
