update tx_barrier set try_result = '', end_result = '' where tx = 'order/7';
