/** The server's errors in Chinese, by a phrase of the English message. A test finds each phrase in the Java sources. */
export const errors = {
  'you have read-only access': '当前用户只有只读权限，不能执行操作。',
  'you have no access to this console': '当前用户无权访问控制台。',
  'a log without its coordinator is read-only': '该页签只读取日志，请到协调者的页签中操作。',
  'the log cannot be read': '无法读取事务日志，具体原因对只读用户隐藏。',
  'this instance is a standby': '本实例是备用实例，请访问主实例。',
  'is not known to this log': '日志中没有该事务。请核对 ID 和页签：每个协调者只显示本类事务，超过保留期的事务已被删除。',
  'printable ASCII': '事务 ID 只能由 1 到 128 个可打印的 ASCII 字符组成，且不能含空格。',
  'NAME=VALUE': '标签的格式应为“名称=值”。',
  'ASCII letters, digits': '标签名称只能由 1 到 64 个英文字母、数字、“.”、“_”或“-”组成。',
  'no control character': '标签的值不能包含制表符等控制字符。',
  'characters (expected: 1..': '填写的内容不能只有空格，也不能超过长度限制。',
  ', not blank)': '填写的内容不能只有空格，也不能超过长度限制。',
  '(expected: Base64)': '填写的值不是有效的 Base64。',
  'body too long': '请求过大，请缩短填写的值。',
  'at most 3650 days ahead': '到期时间最多只能设在 3650 天之后。',

  'it was already sent with a different value': '该信号已经发送过。以先发送的值为准，本次填写的值没有保存。',
  'already has this value or time': '该步骤已有相同的值或到期时间，本次操作没有记录。',
  'the value cannot be decoded': '该步骤的 codec 无法解码填写的值，信号没有发送。',
  'result that cannot be read': '该步骤的 codec 无法解码填写的结果，操作没有执行。',
  'the wait has timed out': '等待已经超时，信号没有发送。',
  'the step was skipped': '该步骤已被跳过，信号没有发送。',
  'the saga is undone': '该 Saga 已决定回滚，信号没有发送。',
  'the saga was abandoned': '该 Saga 已被放弃，信号没有发送。',
  'is not waiting; a timer can be moved': '该步骤不在等待中。只有已经开始且尚未到期的等待才能调整。',

  'its rollback has already been decided': '该事务已决定回滚，本次取消没有记录。',
  'past its point of no return': '该事务已不能回滚，操作没有执行。',
  'the saga is being undone': '该 Saga 正在回滚，只能重试该步骤，或将其标记为已回滚。',
  'there is nothing left to decide': '该事务已经结束，操作没有执行。',
  'needs no decision': '该步骤已不需要人工处理，操作没有执行。',
  'a call is in flight': '该步骤有调用正在执行，请等调用返回后再试。',
  'a crash may have lost the results': '崩溃可能丢失了后续步骤的结果，因此不能回滚。请重试，或标记为已完成。',
  'may still be prepared': '该分支可能仍处于 prepared 状态。请恢复其数据库，协调者会自动完成它。',
  'only a saga whose definition is gone': '本协调者可以运行该 Saga，因此不能放弃。请改为取消或人工处理。',
  'another replica is running it': '该 Saga 正由其他副本运行，或已经结束。',
};

/** The errors for any other message, by HTTP status. */
export const statusErrors = {
  400: '请求中有无效的内容，请检查后再试。',
  403: '请求被拒绝，请检查访问地址和权限。',
  404: '找不到请求的内容。',
  409: '当前状态下无法完成该请求，请刷新后查看。',
  500: '请求失败，请查看应用日志。',
  503: '协调者或事务日志暂时不可用。操作可能已经生效，请先查看时间线，再决定是否重试。',
};
