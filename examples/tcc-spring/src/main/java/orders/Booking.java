package orders;

record Booking(String customer, Seats seats) {}
