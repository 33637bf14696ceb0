import type { Both } from '../../../common/languages.ts';

const en = {
  eyebrow: 'A library for Java and Spring Boot, and its book',
  headline: ['Distributed systems,', 'explained by code you can break.'],
  lead: 'Learn sagas, Raft, service discovery and resilience from a working implementation. Every printed program runs, the guarantees have tests, and the real protocols run in your browser.',
  start: 'Start reading',
  spring: 'Use it with Spring Boot',
  play: 'Open the playground',
  labs: 'Try the labs',
  labsRoute: '/docs/#labs',
  picture:
    'A Raft group of five nodes in a network partition. The leader and two followers form a quorum and commit entries 4 and 5.',
  caption: 'Three of five nodes are a quorum, so the log keeps growing.',
  partition: 'network partition',
  chapters: 'Seven patterns, one chapter each',
  chaptersLead:
    'Each has a definition, a formal model, the implementation, failure modes, measurements and industry cases.',
  foundations: {
    name: 'Foundations',
    summary: 'New to the field? Begin with failure models, the fallacies of distributed computing, CAP and PACELC.',
  },
  core: { name: 'Core', summary: 'A timeout hides whether a call took effect. Barriers and receipts make it safe to call again.' },
  example: 'Your first saga',
  exampleLead:
    'Book a flight, a hotel and a car, and crash the process in the last step. The next run continues from the log: there is no car, so it cancels the other two in reverse order.',
  install: 'Install and run it',
  stories: 'Break it in your browser',
  storiesLead:
    'The playground runs the library itself, compiled to JavaScript. Crash nodes, drop messages, and step back in time.',
  storyList: [
    {
      route: '/playground/raft#story=isolated-leader',
      area: 'consensus',
      name: 'An isolated leader',
      summary: 'Cut the leader off from the majority, and follow the writes that it can no longer commit.',
    },
    {
      route: '/playground/transactions#story=double-charge',
      area: 'transactions',
      name: 'The double charge',
      summary: 'Switch idempotency off, lose one response, and see the customer pay twice.',
    },
    {
      route: '/playground/resilience#story=retry-storm',
      area: 'resilience',
      name: 'A retry storm',
      summary: 'Slow a service for four seconds, and watch retries keep it down long afterwards.',
    },
  ],
  ways: 'Find your own way',
  wayList: [
    { route: '/paths', name: 'Learning paths', summary: 'A reading order for your level or your goal.' },
    { route: '/map', name: 'Knowledge graph', summary: 'How the concepts build on each other.' },
    { route: '/symptoms', name: 'Symptom index', summary: 'From what you observe to its cause.' },
    { route: '/docs/questions', name: 'Questions', summary: 'What users and interviewers ask.' },
  ],
};

const zh: typeof en = {
  eyebrow: '面向 Java 与 Spring Boot 的类库，也是一本书',
  headline: ['读懂分布式系统，', '从亲手制造故障开始。'],
  lead: '通过真实可用的实现学习 Saga、Raft、服务发现与弹性调用。书中的程序都能运行，各项保证都有测试，协议代码可以直接在浏览器里运行。',
  start: '开始阅读',
  spring: '在 Spring Boot 中使用',
  play: '进入演练场',
  labs: '动手实验',
  labsRoute: '/docs/#动手实验',
  picture: '发生网络分区的五节点 Raft 组。leader 和两个 follower 构成 quorum，提交了第 4、5 条日志。',
  caption: '五个节点中的三个构成 quorum，日志得以继续提交。',
  partition: '网络分区',
  chapters: '七种模式，各成一章',
  chaptersLead: '每章都包含定义、形式化模型、实现、故障排查、性能实测和业界案例。',
  foundations: { name: '理论基础', summary: '刚接触分布式系统？先了解故障模型、分布式计算的谬误、CAP 与 PACELC。' },
  core: { name: 'Core', summary: '超时之后无法知道调用是否生效。屏障和回执让重试变得安全。' },
  example: '第一个 Saga',
  exampleLead: '依次预订机票、酒店和租车，并让进程在最后一步崩溃。再次运行时从日志恢复：租不到车，于是按相反顺序取消前两项。',
  install: '安装并运行',
  stories: '在浏览器里注入故障',
  storiesLead: '演练场运行的是编译成 JavaScript 的类库本身。你可以让节点宕机、丢弃消息，也可以逐步回退。',
  storyList: [
    {
      route: '/playground/raft#story=isolated-leader',
      area: 'consensus',
      name: '被隔离的 leader',
      summary: '切断 leader 与多数派的网络，观察那些无法提交的写入。',
    },
    {
      route: '/playground/transactions#story=double-charge',
      area: 'transactions',
      name: '重复扣款',
      summary: '关闭幂等，再丢掉一个响应，看用户如何被扣款两次。',
    },
    {
      route: '/playground/resilience#story=retry-storm',
      area: 'resilience',
      name: '重试风暴',
      summary: '让服务变慢四秒钟，看重试如何让它迟迟无法恢复。',
    },
  ],
  ways: '按自己的方式阅读',
  wayList: [
    { route: '/paths', name: '学习路径', summary: '按水平或目标安排阅读顺序。' },
    { route: '/map', name: '知识图谱', summary: '看清概念之间的依赖关系。' },
    { route: '/symptoms', name: '故障现象索引', summary: '从现象出发定位原因。' },
    { route: '/docs/questions', name: '常见问题', summary: '用户和面试官常问的问题。' },
  ],
};

export const COPY: Both<typeof en> = { en, zh };
